CREATE TABLE posts (id INT PRIMARY KEY AUTO_INCREMENT, title VARCHAR(100) UNIQUE);

CREATE TABLE tags (
    post INT,
    name VARCHAR(40),
    PRIMARY KEY (post, name)
);
